resources: [../../base]
labels: [{pairs: {stage: prod}, includeSelectors: true}]
replicas: [{name: shop, count: 3}]
