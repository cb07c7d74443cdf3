package io.cairn.tools.storage;

import io.cairn.common.Literals;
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
    private static final Pattern FORM = Pattern.compile("s3://([a-z0-9][a-z0-9._-]{1,61}[a-z0-9])(/.*)?");

    /** Matches the beginning of a URL, even a mistyped one, or of a target of scp. */
    private static final Pattern REMOTE = Pattern.compile("(?i)[^/]*:/|[^/]+@[^/]+:|(s3|gs):");

    /**
     * Returns true if the target names an object store, and false if it is a local path.
     *
     * @throws ToolException if it is neither, so that no backup ends up in a local directory by mistake
     */
    public static boolean is(String target) {
        if (target.startsWith(SCHEME)) {
            return true;
        }
        if (target.isEmpty()) {
            throw ToolException.badArguments("the location is empty; give a directory or s3://BUCKET/PREFIX");
        }
        if (REMOTE.matcher(target).lookingAt()) {
            throw ToolException.badArguments("'" + target + "' is not s3://BUCKET/PREFIX; for another S3-compatible"
                    + " store, also set AWS_ENDPOINT_URL. For a local directory, begin with ./");
        }
        Literals.doubtAboutPath(target).ifPresent(reason -> {
            throw ToolException.badArguments("'" + target + "': " + reason);
        });
        return false;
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
