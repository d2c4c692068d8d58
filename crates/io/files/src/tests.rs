#[cfg(unix)]
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::{fs, io};

use super::*;

/// Runs a test in a fresh folder. The tests run one at a time, because they share the crate's global state.
fn in_folder(test: impl FnOnce(&dyn Fn(&str) -> PathBuf)) {
    static TURN: Mutex<()> = Mutex::new(());
    let _turn = lock(&TURN);
    forget_inputs();
    let folder = tempfile::tempdir().unwrap();
    test(&|name| folder.path().join(name));
}

fn put(path: &Path, mode: Mode) -> io::Result<()> {
    write(path, mode, |file| file.write_all(b"new"))
}

fn text(path: &Path) -> String {
    fs::read_to_string(path).unwrap()
}

fn entries(folder: &Path) -> usize {
    fs::read_dir(folder).unwrap().count()
}

#[cfg(unix)] // Windows has no permission bits.
#[test]
fn replacing_keeps_permissions_and_leaves_no_other_file() {
    in_folder(|at| {
        // The longest name that most file systems allow.
        let path = at(&"x".repeat(255));
        fs::write(&path, "old").unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).unwrap();
        put(&path, Mode::Replace).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o640);
        assert_eq!((&*text(&path), entries(&at(""))), ("new", 1));
    });
}

#[cfg(unix)] // Windows has no permission bits.
#[test]
fn a_read_only_file_is_not_replaced() {
    in_folder(|at| {
        fs::write(at("file"), "old").unwrap();
        fs::set_permissions(at("file"), fs::Permissions::from_mode(0o444)).unwrap();
        symlink("file", at("link")).unwrap();
        for name in ["file", "link"] {
            for mode in [Mode::Replace, Mode::RewriteInput] {
                assert_eq!(put(&at(name), mode).unwrap_err().kind(), io::ErrorKind::PermissionDenied);
            }
        }
        assert_eq!((&*text(&at("file")), entries(&at(""))), ("old", 2));
    });
}

#[cfg(unix)] // Windows has no permission bits.
#[test]
fn temporary_files_are_private() {
    let permissions = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
    in_folder(|at| {
        for (name, mode) in [("private", Mode::Private), ("scratch", Mode::Scratch)] {
            put(&at(name), mode).unwrap();
            assert_eq!(permissions(&at(name)), 0o600, "{name}");
        }
        assert_eq!(put(&at("private"), Mode::Private).unwrap_err().kind(), io::ErrorKind::AlreadyExists);

        // An output gets the usual permissions.
        fs::write(at("usual"), "").unwrap();
        put(&at("output"), Mode::Replace).unwrap();
        assert_eq!(permissions(&at("output")), permissions(&at("usual")));
    });

    let folder = create_scratch_folder().unwrap();
    assert_eq!(permissions(&folder), 0o700);
    fs::remove_dir(folder).unwrap();
}

#[test]
fn a_failed_write_changes_nothing() {
    in_folder(|at| {
        fs::write(at("file"), "old").unwrap();
        let full = write(&at("file"), Mode::Replace, |file| {
            file.write_all(b"half")?;
            Err(io::ErrorKind::StorageFull.into())
        });
        assert_eq!(full.unwrap_err().kind(), io::ErrorKind::StorageFull);
        assert_eq!(put(&at("file"), Mode::Create).unwrap_err().kind(), io::ErrorKind::AlreadyExists);
        let is_folder =
            if cfg!(windows) { io::ErrorKind::PermissionDenied } else { io::ErrorKind::IsADirectory };
        assert_eq!(put(&at(""), Mode::Replace).unwrap_err().kind(), is_folder);
        assert_eq!(put(&at("missing/file"), Mode::Replace).unwrap_err().kind(), io::ErrorKind::NotFound);
        assert_eq!((&*text(&at("file")), entries(&at(""))), ("old", 1));
    });
}

#[cfg(unix)] // Windows may keep a deleted file until it is closed, which is when the process ends.
#[test]
fn an_abandoned_write_leaves_no_file() {
    in_folder(|at| {
        let abandoned = write(&at("file"), Mode::Replace, |_| {
            assert_eq!(entries(&at("")), 1);
            let _guard = abandon_writes();
            assert_eq!(entries(&at("")), 0);
            Ok(())
        });
        assert!(abandoned.is_err());
    });
}

#[cfg(unix)] // On Windows, creating a symbolic link needs a privilege.
#[test]
fn links_are_followed_only_where_the_user_named_the_path() {
    in_folder(|at| {
        symlink("middle", at("link")).unwrap();
        symlink(at("target"), at("middle")).unwrap();
        assert!(put(&at("link"), Mode::Create).is_err());
        put(&at("link"), Mode::Replace).unwrap();
        assert!(at("link").is_symlink() && text(&at("target")) == "new");
        fs::write(at("target"), "old").unwrap();
        put(&at("link"), Mode::Generated).unwrap();
        assert!(!at("link").is_symlink() && text(&at("target")) == "old");
        symlink("cycle", at("cycle")).unwrap();
        assert!(put(&at("cycle"), Mode::Replace).is_err() && at("cycle").is_symlink());
    });
}

#[cfg(unix)] // The devices of Windows have no metadata.
#[test]
fn a_device_may_be_both_read_and_written() {
    in_folder(|_| {
        let null = Path::new("/dev/null");
        open(null).unwrap();
        put(null, Mode::Replace).unwrap();
        assert!(!null.is_file());
    });
}

#[cfg(unix)] // On Windows, creating a symbolic link needs a privilege.
#[test]
fn an_input_is_recognized_under_every_name() {
    in_folder(|at| {
        fs::write(at("input"), "old").unwrap();
        open(&at("input")).unwrap();
        fs::hard_link(at("input"), at("hard")).unwrap();
        symlink("hard", at("soft")).unwrap();
        // An editor saves the input: the old file becomes a backup.
        fs::rename(at("input"), at("backup")).unwrap();
        fs::write(at("input"), "old").unwrap();
        for name in ["input", "hard", "soft", "backup"] {
            for mode in [Mode::Create, Mode::Replace, Mode::Generated, Mode::Scratch] {
                assert!(IsInput::caused(&put(&at(name), mode).unwrap_err()), "{name}, {mode:?}");
            }
            assert_eq!(text(&at(name)), "old");
        }
        put(&at("input"), Mode::RewriteInput).unwrap();
        forget_inputs();
        put(&at("backup"), Mode::Replace).unwrap();
    });
}

#[cfg(unix)] // On Windows, creating a symbolic link needs a privilege.
#[test]
fn no_link_is_followed_out_of_a_folder() {
    in_folder(|at| {
        fs::create_dir_all(at("top/below")).unwrap();
        fs::write(at("top/below/file"), "").unwrap();
        fs::write(at("secret"), "").unwrap();
        for (target, link) in [("below/file", "top/inside"), ("../secret", "top/outside"), ("..", "top/up")] {
            symlink(target, at(link)).unwrap();
        }
        let opens = |name| open_within(&at("top"), &at(name)).is_ok();
        assert!(opens("top/below/file") && opens("top/inside"));
        assert!(!opens("top/outside") && !opens("top/up/secret") && !opens("top/below"));
        // Links are also rejected if they appear only after the path was resolved.
        for name in ["outside", "up/secret"] {
            assert!(input::open_without_links(&at("top"), Path::new(name)).is_err());
        }
    });
}

#[test]
fn an_input_is_replaced_only_on_request() {
    in_folder(|at| {
        fs::create_dir(at("below")).unwrap();
        fs::write(at("input"), "old").unwrap();
        open(&at("input")).unwrap();
        assert!(IsInput::caused(&put(&at("below/../input"), Mode::Replace).unwrap_err()));
        assert_eq!(text(&at("input")), "old");

        put(&at("input"), Mode::RewriteInput).unwrap();
        assert_eq!((&*text(&at("input")), entries(&at(""))), ("new", 2));
    });
}

#[test]
fn only_temporary_files_are_leftovers() {
    in_folder(|at| {
        for name in [".paramcheck-a.tmp", "other.tmp", "lock"] {
            fs::write(at(name), "old").unwrap();
        }
        open_lock(&at("lock")).unwrap();
        remove_leftovers(&at(""));
        assert_eq!((&*text(&at("lock")), at("other.tmp").exists(), entries(&at(""))), ("old", true, 2));
    });
}
