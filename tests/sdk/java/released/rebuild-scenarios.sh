#!/bin/sh
# Compiles the scenarios of 0.4.0 against its wrapper. The jar is committed, because a checkout may lack that history.
set -eu
commit=cb0ab9f8
jars=/usr/share/java
cd "$(dirname "$0")"
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
git -C ../../../.. archive "$commit" sdk/java tests/sdk/java/scenarios | tar -x -C "$folder"
javac --release 17 -encoding UTF-8 -cp "$jars/junit-jupiter-api.jar:$jars/junit-platform-commons.jar:$jars/apiguardian-api.jar" \
    -sourcepath "$folder/sdk/java/src/main/java" -d "$folder" "$folder"/tests/sdk/java/scenarios/*.java
jar --create --no-manifest --date 2000-01-01T00:00:00Z --file scenarios-0.4.0.jar -C "$folder" scenarios
