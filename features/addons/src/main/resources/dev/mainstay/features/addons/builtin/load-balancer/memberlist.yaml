---
# The speakers probe each other twice as often as by default, which halves the time to detect a failed node.
# MetalLB has no defaults for this file, so it must list every field.
apiVersion: v1
kind: ConfigMap
metadata:
  name: metallb-memberlist
data:
  config.json: |
    {
      "ProbeInterval": "500ms", "ProbeTimeout": "250ms", "GossipInterval": "100ms",
      "TCPTimeout": "10s", "PushPullInterval": "30s", "GossipToTheDeadTime": "30s", "QueueCheckInterval": "30s",
      "IndirectChecks": 3, "RetransmitMult": 4, "SuspicionMult": 4, "SuspicionMaxTimeoutMult": 6, "GossipNodes": 3,
      "AwarenessMaxMultiplier": 8, "HandoffQueueDepth": 1024, "UDPBufferSize": 1400,
      "DisableTcpPings": false, "GossipVerifyIncoming": true, "GossipVerifyOutgoing": true, "EnableCompression": true
    }
