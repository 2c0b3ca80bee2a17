# Ends what share.sh began.
# Needs: hosts/delivery/artifacts
systemctl stop mainstay-share.service 2> /dev/null || true
rm -rf $shared
