version: "{{ .Component.Version }}"
