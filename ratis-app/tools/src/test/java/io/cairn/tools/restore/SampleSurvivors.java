package io.cairn.tools.restore;

import io.cairn.common.Bytes;
import io.cairn.consensus.bootstrap.SampleIdentities;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.ratis.storage.WrittenRaftLog;
import io.cairn.store.Store;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The data directories of n1, n2 and n3, as left by killed processes. */
final class SampleSurvivors {
    static final Map<String, String> MEMBERS = Map.of("n1", "127.0.0.1:1", "n2", "127.0.0.1:2", "n3", "127.0.0.1:3");

    final SampleIdentities identities;
    final List<Participant> voters = new ArrayList<>();
    private final Path folder;

    SampleSurvivors(Path folder, String token) {
        this.folder = folder;
        this.identities = new SampleIdentities(MEMBERS, token);
        MEMBERS.forEach((name, address) -> voters.add(new Participant(identities.id(name), address, true)));
    }

    Path directory(String name) {
        return folder.resolve(name);
    }

    /** Entry 1 is the configuration; the rest are puts of k2, k3 and so on, with peer 2 as the nominal proposer. */
    Path make(String name, long applied, long logged, long term) throws Exception {
        Path directory = java.nio.file.Files.createDirectories(directory(name));
        identities.writeTo(directory, name);
        List<Participant> members = new ArrayList<>(voters);
        members.add(new Participant(2, "127.0.0.1:9", false));
        try (Store store = Store.open(directory.resolve("store"), new StoreOptions(1 << 20, 1 << 20))) {
            for (long index = 1; index <= applied; index++) {
                if (index == 1) {
                    store.applyConfiguration(new EntryId(1, 1), new Configuration(members, List.of()));
                } else {
                    store.apply(
                            new EntryId(1, index),
                            new Batch(
                                    2,
                                    1,
                                    1,
                                    index,
                                    List.of(Envelope.of(Put.of(Bytes.utf8("k" + index), Bytes.utf8("v"))))));
                }
            }
        }
        WrittenRaftLog raftLog = new WrittenRaftLog(directory.resolve("raft"), identities.clusterId()).term(term);
        raftLog.configuration(1, members);
        for (long index = 2; index <= logged; index++) {
            raftLog.put(index == logged ? term : 1, index, "k" + index);
        }
        raftLog.open(1000);
        return directory;
    }

    /** Locks the directory as a running peer does. */
    static DataDirectory locked(Path directory, String name, String token) throws Exception {
        return DataDirectory.open(directory, name, token);
    }
}
