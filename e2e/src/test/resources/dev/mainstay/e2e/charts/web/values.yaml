replicas: 1
image: example.test/web:1
tolerations: []
