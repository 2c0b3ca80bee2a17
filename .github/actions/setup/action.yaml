name: Set up
description: Installs the JDK, Go and Python, and prepares the runner for playground hosts.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: actions/setup-go@v6
      with:
        go-version: "1.27"
        check-latest: true
        cache: false
    - uses: actions/setup-python@v6
      with:
        python-version-file: .python-version
    # Docker makes the runner drop bridged packets, and the kubelet refuses a machine with swap.
    - shell: bash
      run: |
        sudo iptables -P FORWARD ACCEPT
        sudo ip6tables -P FORWARD ACCEPT
        sudo swapoff -a
