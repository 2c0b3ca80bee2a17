# Refreshes the package lists. Prints the packages that have updates, and "reboot" if the host needs one.
# Needs: nodes/upgrade/packages reboot-required step-lock
one_at_a_time
[ ! -e $package_log ] || mv -f $package_log $package_log.1
select_package_manager
quote_output=first_error "${manager}_refresh"
"${manager}_pending"
! wants_reboot || echo reboot
