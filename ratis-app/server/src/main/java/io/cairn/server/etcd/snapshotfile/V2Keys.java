package io.cairn.server.etcd.snapshotfile;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds a key of etcd's v2 API. Such keys are not in etcd's database, but in its write-ahead log and, as JSON, in its
 * Raft snapshots.
 */
final class V2Keys {
    /** The path prefix of v2 keys. Members are below {@code /0}, and users below {@code /2}. */
    private static final String ROOT = "/1";

    private static final Pattern IN_JSON = Pattern.compile("\"Path\":\"" + ROOT + "(/[^\"]*)\"");

    /**
     * The number of the field that holds a v2 request's key. The field that holds its method has the number
     * {@link UnsavedRequests#V2}.
     */
    private static final int PATH = 3;

    private static final Set<String> WRITES = Set.of("PUT", "POST");

    private V2Keys() {}

    /** Returns the v2 key that an entry of etcd's write-ahead log writes, if any. */
    static Optional<String> in(ByteString entry) throws InvalidProtocolBufferException {
        UnknownFieldSet request = UnknownFieldSet.parseFrom(entry);
        if (!WRITES.contains(text(request, UnsavedRequests.V2))) {
            return Optional.empty();
        }
        return Optional.of(text(request, PATH))
                .filter(path -> path.startsWith(ROOT + "/"))
                .map(path -> path.substring(ROOT.length()));
    }

    private static String text(UnknownFieldSet request, int field) {
        List<ByteString> values = request.getField(field).getLengthDelimitedList();
        return values.isEmpty() ? "" : values.get(0).toStringUtf8();
    }

    /** Returns a v2 key from the newest Raft snapshot in {@code member/snap}, if there is one. */
    static Optional<String> in(Path directory) throws IOException {
        Optional<Path> newest = DurableFiles.list(directory).stream()
                .filter(file -> file.toString().endsWith(".snap"))
                .max(Comparator.naturalOrder());
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        try (Scanner json = new Scanner(newest.get(), StandardCharsets.ISO_8859_1)) {
            return json.findAll(IN_JSON).map(match -> match.group(1)).findFirst();
        }
    }
}
