package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.concurrent.TimerScheduler;
import io.cairn.consensus.raft.CommitListener;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.consensus.ratis.workaround.GrantedVotes;
import io.cairn.consensus.ratis.workaround.InstallRequests;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.junit.jupiter.api.Test;

/** Invokes the state machine callbacks directly, without a Ratis server. */
class RatisStateMachineTest {
    private final Delivered delivered = new Delivered();

    private final RatisStateMachine machine = machine(delivered);

    private RatisStateMachine machine(CommitListener consumer) {
        return new RatisStateMachine(
                consumer,
                new RatisLog(),
                new TermDurability((what, cause) -> {}),
                new GrantedVotes(),
                new InstallRequests(consumer.purgeLimit(), delivered, () -> {}),
                new TimerScheduler());
    }

    @Test
    void shouldReportEveryFailureOrShutdownOfTheLog() throws IOException {
        machine.notifyLogFailed(new IOException("disk"), LogEntryProto.getDefaultInstance());
        machine.notifyLogFailed(new IOException("disk"), null);
        assertEquals(List.of("write of the Raft log", "write of the Raft log"), List.copyOf(delivered.failures));
        delivered.failures.clear();
        machine.notifyServerShutdown(RoleInfoProto.getDefaultInstance(), false);
        machine.close();
        assertEquals(
                List.of("the Raft server was shut down", "the Raft server closed"), List.copyOf(delivered.failures));
    }

    /** After some of these exceptions, Ratis would continue with the next entry. */
    @Test
    void shouldReportAnyExceptionInApply() throws Exception {
        List<String> reported = new ArrayList<>();
        Delivered broken = new Delivered() {
            @Override
            public void advance(EntryId entryId) {
                throw new IllegalStateException("a bug");
            }

            @Override
            public void configuration(EntryId entryId, Configuration configuration) {
                throw new IllegalStateException("a bug");
            }

            @Override
            public void failed(String what, Throwable cause) {
                reported.add(what);
            }
        };
        RatisStateMachine failing = machine(broken);
        assertThrows(FaultException.class, () -> failing.notifyTermIndexUpdated(5, 7));
        assertThrows(
                FaultException.class,
                () -> failing.notifyConfigurationChanged(5, 8, RaftConfigurationProto.getDefaultInstance()));
        assertEquals(List.of("apply of entry 7", "apply of configuration 8"), reported);
    }
}
