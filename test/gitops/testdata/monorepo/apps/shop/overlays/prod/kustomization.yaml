resources: [../../base]
labels: [{pairs: {env: prod}}]
replicas: [{name: shop, count: 2}]
