# A web server on m1, and a client on w1 that sends it up to five requests a second through a Service.
# The client logs "ok" or "failed" for each of 20,000 requests.
apiVersion: v1
kind: Service
metadata: {name: server}
spec: {clusterIP: 10.96.0.80, selector: {app: server}, ports: [{port: 8080}]}
---
apiVersion: v1
kind: Pod
metadata: {name: server, labels: {app: server}}
spec:
  nodeName: m1@DOMAIN@
  terminationGracePeriodSeconds: 0
  containers:
  - name: server
    image: "@IMAGE@"
    command: [/bin/busybox, sh, -c, "/bin/busybox mkdir /www; echo ok > /www/index.html; /bin/busybox httpd -f -p 8080 -h /www || nc -lk -p 8080 -e sh -c 'sed -n /^.$/q; echo HTTP/1.0 200 OK; echo; echo ok'"]
---
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  nodeName: w1@DOMAIN@
  terminationGracePeriodSeconds: 0
  restartPolicy: Never
  initContainers:
  - name: wait
    image: "@IMAGE@"
    command: [/bin/busybox, timeout, "300", /bin/busybox, sh, -c, "until /bin/busybox timeout 2 /bin/busybox wget -qO - http://10.96.0.80:8080; do /bin/busybox sleep 0.5; done"]
  containers:
  - name: client
    image: "@IMAGE@"
    command:
    - /bin/busybox
    - sh
    - -c
    - |
      for _ in `/bin/busybox seq 20000`; do
        /bin/busybox timeout 10 /bin/busybox wget -qO - http://10.96.0.80:8080 2> /dev/null || echo failed
        /bin/busybox sleep 0.2
      done
