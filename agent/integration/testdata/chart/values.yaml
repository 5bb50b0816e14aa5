replicas: 1
settings: {color: red, size: small}
