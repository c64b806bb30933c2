# Three nodes. Create the secret first, and push the image to your registry: see docs/operate/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - stemedb.yaml
  # - monitor.yaml  # needs the Prometheus operator
images:
  - name: stemedb
    newName: stemedb # your registry, as in registry.example.com/stemedb
    newTag: 0.11.0
