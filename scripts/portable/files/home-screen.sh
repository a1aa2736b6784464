#!/bin/sh
# Opens Murmuration's home screen in the browser.
# If you see this in an editor: close it, right-click the file, and choose "Run as a Program".
self=$(readlink -f -- "$0")
case $self in
  *.app/Contents/MacOS/*) folder=${self%/*.app/Contents/MacOS/*} viewer=open ;;
  *) folder=${self%/*} viewer=xdg-open ;;
esac

start() {
  case $folder in
    */AppTranslocation/*)
      echo 'macOS keeps this download in quarantine. README.txt, beside Murmuration, explains how to release it.' >&2
      return 1
      ;;
  esac
  if [ ! -e "$folder/murmur" ]; then
    echo 'Cannot find the rest of Murmuration. Unpack the whole archive, and keep this launcher in its folder.' >&2
    return 1
  fi
  "$folder/murmur" page --home --detach
}

cd || cd /
if [ -t 0 ] && [ -t 2 ]; then
  start && exit
  printf 'Press Enter to close. ' >&2
  read -r _
  exit 1
fi

# A desktop logs its programs' output, and the address contains the key.
cause=$(start 2>&1 > /dev/null) && exit
# Every desktop can show a text file, but they have no dialog program in common.
report=$(mktemp -d)/Murmuration.txt
printf 'Murmuration could not start.\n\n%s\n' "$cause" | tee "$report" >&2
"$viewer" "$report"
exit 1
