resources: [../../base]
nameSuffix: -staging
labels: [{pairs: {stage: staging}, includeSelectors: true}]
replicas: [{name: shop, count: 2}]
