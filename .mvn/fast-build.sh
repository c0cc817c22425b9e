# Sourced by 'dev' and the launcher: Maven builds in a directory of their own below each module's target,
# so that they and './mvnw verify' never disturb each other. Run the functions in the project's root.
# shellcheck shell=sh

# Prints the directories of all modules, each after those that it depends on.
all_modules() {
    sed -n 's|.*<module>\(.*\)</module>.*|\1|p' pom.xml | awk '!seen[$0]++'
}

# Prints one checksum of the text $1 and of the names and contents of the files below the other arguments.
checksum() {
    {
        printf '%s\n' "$1"
        shift
        find "$@" -type f -exec cksum {} + 2>/dev/null | LC_ALL=C sort
    } | cksum
}

# Deletes the directory $1 unless the file $2 holds the checksum $3, and then writes that file.
keep_if_unchanged() {
    [ "$(cat "$2" 2>/dev/null)" = "$3" ] && return
    rm -rf "$1" && mkdir -p "$1" && printf '%s\n' "$3" >"$2"
}

# Deletes all classes in the build directory $1 that may be stale. Maven recompiles a module for a changed
# dependency only if the same build compiled that dependency, and it keeps deleted resources. So a module's
# checksums cover its own sources and the main checksums of its dependencies.
discard_stale() {
    main_sums=">logkv-parent< $(checksum "${JAVA_HOME:-}" pom.xml)" # a line for each artifact so far
    for module in $(all_modules); do
        artifacts=$(grep -o '>logkv[a-z0-9-]*<' "$module/pom.xml") # its parent, itself, and its dependencies
        own_artifact=$(printf '%s\n' "$artifacts" | sed -n 2p)
        # Some modules compile test sources of another module, which their POMs name.
        borrowed=$(sed -n 's|.*multiModuleProjectDirectory}/\(.*/src/test\)/.*|\1|p' "$module/pom.xml")
        inherited=$(printf '%s\n' "$main_sums" | grep -F "$artifacts")
        main_sum=$(checksum "$inherited" "$module/pom.xml" "$module/src/main")
        test_sum=$(checksum "$main_sum" tests/testkit/src/shared "$module/src" ${borrowed:+"$borrowed"})
        main_sums=$(printf '%s\n' "$main_sums" "$own_artifact $main_sum")
        keep_if_unchanged "$module/$1" "$module/$1/main.sum" "$main_sum" &&
            keep_if_unchanged "$module/$1/test-classes" "$module/$1/test.sum" "$test_sum" || return
    done
}

# Runs Maven in the build directory $1, without the steps that only a release needs.
fast_maven() {
    build_directory=$1
    shift
    discard_stale "$build_directory" &&
        ./mvnw -B "-Dlogkv.output=$build_directory" -Denforcer.skip -Dspotless.check.skip -Dflatten.skip "$@"
}
