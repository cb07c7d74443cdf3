package io.cairn.tools.storage;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import java.io.IOException;
import java.util.List;

/** A sample archive in which entry N contains the number N and creates revision N at N seconds after the epoch. */
public final class SampleArchive {
    private SampleArchive() {}

    public static CommittedEntries entries(long first, long last) {
        CommittedEntries.Builder entries = CommittedEntries.newBuilder()
                .setClusterId(SampleBackups.CLUSTER)
                .setFirstIndex(first)
                .setStateIndex(last)
                .setRevision(last)
                .setTimeMs(1000 * last);
        for (long index = first; index <= last; index++) {
            entries.addEntries(
                    CommittedEntry.newBuilder().setTerm(1).setCommands(ByteString.copyFromUtf8(Long.toString(index))));
        }
        return entries.build();
    }

    /** The first and last revision of each range that can be restored. */
    public static List<String> ranges(BackupStore store) throws IOException {
        return RestorableRange.of(store, store.list(), damaged -> {}).stream()
                .map(range -> range.from().revision() + "-" + range.to().revision())
                .toList();
    }
}
