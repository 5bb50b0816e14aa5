resources: [../../base]
labels: [{pairs: {env: staging}}]
