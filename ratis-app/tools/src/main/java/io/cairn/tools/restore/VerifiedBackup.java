package io.cairn.tools.restore;

import java.time.Instant;
import java.util.HexFormat;

/**
 * A backup that was read in full, opened and hashed.
 *
 * @param path the path by which an operator names the backup
 * @param hash etcd's HashKV at the revision
 * @param compared whether the hash was compared with the source peer's hash, which a snapshot file does not record
 */
public record VerifiedBackup(
        String path, long revision, int hash, boolean compared, int files, long bytes, Instant time) {
    /** Returns the hash as the command line prints it. */
    public String hexHash() {
        return HexFormat.of().toHexDigits(hash);
    }

    public VerifiedBackup named(String other) {
        return new VerifiedBackup(other, revision, hash, compared, files, bytes, time);
    }
}
