apiVersion: kuttl.dev/v1beta1
kind: TestAssert
commands:
  - script: |
      . "$TEST_DIR/../releases.sh"
      shows release/good Ready=True
      shows release/archive Rendered=False/Failed RenderFailed
      shows release/consumer DependenciesReady=False/DependencyRenderFailed 'blocked by example.com/archive for example.com/consumer: DependencyRenderFailed;'
      shows release/template DependenciesReady=False/Unrenderable
      contains "$(get registry/local '{.status.problems}')" Unknown
      runs edge good/good:1.0.0
