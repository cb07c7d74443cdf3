package io.cairn.tools.storage;

import io.cairn.tools.ToolException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup location in an S3-compatible store, or one backup in it.
 *
 * @param prefix the key prefix; empty or ending with a slash
 * @param backup the backup that the address names; empty for the newest
 */
public record S3Address(String bucket, String prefix, Optional<BackupName> backup) {
    private static final String SCHEME = "s3://";
    private static final Pattern FORM = Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(/.*)?");

    /** Returns whether the target names an object store rather than a local path. */
    public static boolean is(String target) {
        return target.startsWith(SCHEME);
    }

    /** @throws ToolException with a message that gives the expected format */
    public static S3Address parse(String target) {
        Matcher parts = FORM.matcher(target);
        if (!parts.matches()) {
            throw ToolException.badArguments("'" + target + "' is not s3://BUCKET or s3://BUCKET/PREFIX");
        }
        String path = parts.group(2) == null
                ? ""
                : parts.group(2).replaceAll("/+", "/").replaceAll("^/|/$", "");
        int slash = path.lastIndexOf('/');
        Optional<BackupName> backup = BackupName.parse(path.substring(slash + 1));
        if (backup.isPresent()) {
            path = path.substring(0, Math.max(0, slash));
        }
        return new S3Address(parts.group(1), path.isEmpty() ? "" : path + "/", backup);
    }

    /** Returns the location, without the backup name. */
    @Override
    public String toString() {
        return SCHEME + bucket + "/" + prefix;
    }
}
