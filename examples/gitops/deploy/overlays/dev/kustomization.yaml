resources: [../../base]
labels: [{pairs: {stage: dev}, includeSelectors: true}]
