package condition

// VariantsReady is the condition of a base whose stages have targets: its variants match these stages. The reasons are Ready,
// OwnedByAnother, InvalidStage, and ConfirmationRequired while the variant of a removed stage still exists.
const VariantsReady = "VariantsReady"

// ReasonInvalidStage means that a stage does not describe a valid Space.
const ReasonInvalidStage = "InvalidStage"
