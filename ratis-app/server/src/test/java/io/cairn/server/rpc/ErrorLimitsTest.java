package io.cairn.server.rpc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.error.ApiError;
import io.cairn.common.Shard;
import io.cairn.store.model.LogInfo;
import io.cairn.store.sessions.IdempotencyKeys;
import org.junit.jupiter.api.Test;

/** The table of errors cannot refer to the constants that its messages state. */
class ErrorLimitsTest {
    @Test
    void shouldStateTheLimitsThatApply() {
        assertTrue(ApiError.LOG_NAME.text().contains(" " + LogInfo.NAME_BYTES_MAX + " bytes"));
        assertTrue(ApiError.SHARD.text().contains("at most " + Shard.COUNT_MAX + ","));
        assertTrue(ApiError.IDEMPOTENCY_KEY.text().contains(" " + IdempotencyKeys.KEY_BYTES_MAX + " bytes"));
    }
}
