# Defragments this host's etcd member.
# Needs: defragment step-lock
one_at_a_time
defragment_member
