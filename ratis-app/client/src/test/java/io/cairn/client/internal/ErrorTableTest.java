package io.cairn.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.error.ApiError;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ErrorTableTest {
    /** A peer that fails with the error, and an embedded one, must tell their caller the same. */
    @ParameterizedTest
    @EnumSource(value = ApiError.class, names = "NOT_SENT", mode = EnumSource.Mode.EXCLUDE)
    void shouldReportAnErrorAlikeOverTheNetworkAndInProcess(ApiError error) {
        CairnException remote = received(error.exception());
        CairnException local = Errors.ofLocalPeer(error.name(), true, "", null);

        assertEquals(local.kind(), remote.kind());
        assertEquals(
                error.effect() == ApiError.Effect.NONE_EXCEPT_ON_ETCD ? Applied.UNKNOWN : local.applied(),
                remote.applied());
    }

    @Test
    void shouldTrustOnlyTheTrailerThatAWriteWasNotSent() {
        CairnException fromCairn = received(ApiError.NOT_SENT.exception());
        CairnException fromEtcd = Errors.of(ApiError.NOT_SENT.status(), true, true, "a");

        assertEquals(List.of(Kind.NO_LEADER, Applied.NO), List.of(fromCairn.kind(), fromCairn.applied()));
        assertEquals(List.of(Kind.TIMEOUT, Applied.UNKNOWN), List.of(fromEtcd.kind(), fromEtcd.applied()));
    }

    @Test
    void shouldTakeThePositionFromTheTrailerAndNotFromTheText() {
        assertEquals(
                7,
                received(ApiError.TRIMMED.exception("the log 1 2 begins at ", 7))
                        .position());
        assertEquals(7, new CairnException(Kind.TRIMMED, "simulated", 7).position());
        assertThrows(IllegalStateException.class, new CairnException(Kind.TRIMMED, Applied.NO, "at 7", null)::position);
    }

    private static CairnException received(StatusRuntimeException error) {
        return Errors.of(Errors.refined(error.getStatus(), error.getTrailers()), true, true, "a");
    }
}
