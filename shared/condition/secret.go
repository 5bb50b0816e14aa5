package condition

// SecretsSynced is True when the Secrets that an Application lists are current on the clusters that have its components.
const SecretsSynced = "SecretsSynced"

// Reasons that concern Secrets from the hub.
const (
	// ReasonSecretMissing means that a listed Secret does not exist on the hub.
	ReasonSecretMissing = "SecretMissing"
	// ReasonSecretForbidden means that the hub is not allowed to read the Secret, or the Application's identity is not allowed to write it.
	ReasonSecretForbidden = "SecretForbidden"
	// ReasonSecretInvalid means that the Secret cannot be delivered or written, for example because of its type or size.
	ReasonSecretInvalid = "SecretInvalid"
	// ReasonSecretConflict means that the cluster has a Secret of that name that did not come from the hub.
	ReasonSecretConflict = "SecretConflict"
	// ReasonEncryptionKeyMissing means that the hub does not know the agent's current public key.
	ReasonEncryptionKeyMissing = "EncryptionKeyMissing"
	// ReasonWaitingForSecret means that a Secret has not been written on a cluster yet.
	ReasonWaitingForSecret = "WaitingForSecret"
	// ReasonSecretsWritten means that the Secrets are written and current.
	ReasonSecretsWritten = "SecretsWritten"
)
