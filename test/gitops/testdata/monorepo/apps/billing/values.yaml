image: billing:1
replicas: 1
