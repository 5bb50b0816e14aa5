resources: [deployment.yaml, migration.yaml]
images: [{name: shop, newTag: "1"}]
