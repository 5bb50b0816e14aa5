# A placeholder for the images of test workloads, which are in no registry. It runs until it is terminated.
FROM registry.k8s.io/pause:3.10
