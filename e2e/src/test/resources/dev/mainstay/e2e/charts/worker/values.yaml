image: example.test/web:1
greeting: hello
extra: false
