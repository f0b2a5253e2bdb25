# The chart without a values template, so that only the post-renderer redirects its images.
name: example.com/platform-team/ingress-gateway
provider: example.com
resources:
  - {name: chart, type: helmChart, input: {type: helm, path: chart}}
  - {name: gateway, type: ociImage, access: {type: ociArtifact, imageReference: "upstream.example/acme/gateway:${TAG}"}}
  - {name: migrate, type: ociImage, access: {type: ociArtifact, imageReference: "upstream.example/acme/migrate:2"}}
  - {name: cache, type: ociImage, access: {type: ociArtifact, imageReference: "vendor.example/cache:7"}}
