# Prints the address that this login comes from, as the server sees it. Changes nothing.
# Needs: servers/logins/connection
echo "source ${connection%% *}"
