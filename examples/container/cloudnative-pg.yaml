# A cluster that mounts the image of the target "extension". Replace REGISTRY. Not run on Kubernetes.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: community
spec:
  postgresql:
    extensions:
      - name: community-core
        image:
          reference: REGISTRY/community-core:18
  instances: 1
  storage:
    size: 1Gi
