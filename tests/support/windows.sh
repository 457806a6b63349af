# shellcheck shell=bash
# What happens to a folder on its way to a computer with Windows.

# windows_clone <folder> <new folder>: commits the files as they are now, without
# touching the folder's own repository, and clones them as Git for Windows does.
windows_clone() (
    export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
    origin=$(realpath -m "$2.git")
    windows=(-c core.autocrlf=true -c core.symlinks=false -c core.safecrlf=false -c core.compression=0)
    in_folder=(git -C "$1" --git-dir="$origin" --work-tree=. "${windows[@]}")
    git init -q --bare "$origin" && "${in_folder[@]}" add -A &&
        "${in_folder[@]}" -c user.name=a -c user.email=a@localhost commit -qm a &&
        git clone -q "${windows[@]}" "$origin" "$2"
)

# lose_modes <folder>: as in a zip file that Windows has unpacked.
lose_modes() { find "$1" -name .git -prune -o -type f -perm /111 -exec chmod a-x {} +; }
