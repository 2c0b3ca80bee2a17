# Lets exactly the masters in the lines $1 log in to this account.
# Needs: hosts/remove-autopilot step-lock
one_at_a_time
install -d -m 700 $instance
{ [ ! -e $instance/accounts ] || cat $instance/accounts; echo "${SUDO_USER:-root}"; } | sort -u > $instance/accounts.mainstay-new
replace_file $instance/accounts
set_all_master_keys "$1"
echo "$1" > $instance/masters.pub.mainstay-new
replace_file $instance/masters.pub
