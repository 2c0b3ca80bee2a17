# Inspects kernel modules without loading them.
# Prints each of the modules $@ that is known to be unavailable. An argument has the form MODULE:CONFIG_OPTION.
missing_modules() {
  local can_load=false config entry module option actions
  # A container uses the modules of its machine, which it cannot see.
  if command -v modprobe > /dev/null && ! systemd-detect-virt -cq; then can_load=true; fi
  config=$(gzip -dc /proc/config.gz 2> /dev/null || cat "/boot/config-$(uname -r)" 2> /dev/null) || config=
  for entry; do
    module=${entry%:*} option=CONFIG_${entry#*:}
    if [ -e "/sys/module/$module" ] || [[ $config = *$'\n'"$option=y"* ]]; then
      continue
    elif $can_load; then
      # Hardening guides block a module with "install MODULE /bin/false".
      if ! actions=$(modprobe -nv "$module" 2> /dev/null) || grep -qE '^install .*/(true|false)' <<< "$actions"; then echo "$module"; fi
    elif [ -n "$config" ] && [[ $config != *$'\n'"$option=m"* ]]; then
      echo "$module"
    fi
  done
}
