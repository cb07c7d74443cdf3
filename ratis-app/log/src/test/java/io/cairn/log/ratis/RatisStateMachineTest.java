package io.cairn.log.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.log.raft.LogConsumer;
import io.cairn.log.ratis.repair.GrantedVotes;
import io.cairn.log.ratis.repair.InstallRequests;
import io.cairn.log.ratis.storage.TermDurability;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.junit.jupiter.api.Test;

/** What Ratis calls, without Ratis. */
class RatisStateMachineTest {
    private final Delivered delivered = new Delivered();

    private final RatisStateMachine machine = machine(delivered);

    private RatisStateMachine machine(LogConsumer consumer) {
        return new RatisStateMachine(
                consumer,
                new RatisLog(),
                new TermDurability((what, cause) -> {}),
                new GrantedVotes(),
                new InstallRequests(consumer, () -> {}));
    }

    @Test
    void shouldReportEveryFailureOrShutdownOfTheLog() throws IOException {
        machine.notifyLogFailed(new IOException("disk"), LogEntryProto.getDefaultInstance());
        machine.notifyLogFailed(new IOException("disk"), null);
        assertEquals(List.of("write of the log", "write of the log"), List.copyOf(delivered.failures));
        delivered.failures.clear();
        machine.notifyServerShutdown(RoleInfoProto.getDefaultInstance(), false);
        machine.close();
        assertEquals(
                List.of("the Raft server was shut down", "the Raft server closed"), List.copyOf(delivered.failures));
    }

    /** Ratis would go on with the next entry after some of what is thrown here. */
    @Test
    void shouldReportAnyExceptionInApply() throws Exception {
        List<String> reported = new ArrayList<>();
        Delivered broken = new Delivered() {
            @Override
            public void advance(Position position) {
                throw new IllegalStateException("a bug");
            }

            @Override
            public void configuration(Position position, Configuration configuration) {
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
