image: operator:1
replicas: 1
