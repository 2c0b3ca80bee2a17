{"spec": {"template": {"spec": {"containers": [{"name": "coredns", "readinessProbe": {"periodSeconds": 2, "failureThreshold": 15}}]}}}}
