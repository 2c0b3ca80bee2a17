#!/bin/bash
# Fills the directory $1 with the programs of a Mac that has Git and Maven. They are this machine's, but reject GNU's own options.
# MAINSTAY_TEST_BASH may name a bash 3.2, which macOS has.
set -eu
mkdir "$1"
cd "$1"
ln -s "${MAINSTAY_TEST_BASH:-$BASH}" bash
for program in curl git mvn perl sh shasum unzip zip; do ln -s "$(type -P $program)" .; done
printf '#!/bin/sh\ncase $1 in -m) echo arm64 ;; *) echo Darwin ;; esac\n' > ./uname

# PROGRAM [PATTERN]: rejects long options, and arguments that match the pattern.
restrict() {
  cat > "$1" << SCRIPT
#!/bin/sh
for argument; do
  case \$argument in --?* ${2:+| $2}) echo "$1 \$argument is not on macOS" >&2; exit 64 ;; esac
done
exec $(type -P "$1") "\$@"
SCRIPT
}
for program in awk basename cat chmod cut dirname env expr gzip head id ls mkdir mktemp rm sort tail tar tee tr wc which; do
  restrict $program
done
for program in cp ln mv; do restrict $program '-T | -t'; done
restrict date -d
restrict find '-printf | -regextype | -executable'
restrict grep '-P | -oP'
restrict readlink '-e | -m'
restrict sed '-i | -u* | -z | *\\[+?\|sw]*'
restrict stat '-c*'
restrict touch '@*'
restrict xargs -d
find . -type f -exec chmod +x {} +
