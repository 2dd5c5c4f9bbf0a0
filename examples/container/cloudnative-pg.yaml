# A cluster that mounts the image of the target "extension". Replace REGISTRY and CNPG_REGISTRY. Not run on Kubernetes.
# It needs CloudNativePG 1.27 and Kubernetes 1.35, or later ones. Kubernetes 1.33 and 1.34 need the feature gate ImageVolume.
# The server image has the PostgreSQL version and the Debian release for which the extension is built.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: community
spec:
  imageName: CNPG_REGISTRY/cloudnative-pg/postgresql:18-minimal-bookworm
  postgresql:
    extensions:
      - name: community-core
        image:
          reference: REGISTRY/community-core:18
  instances: 1
  storage:
    size: 1Gi
