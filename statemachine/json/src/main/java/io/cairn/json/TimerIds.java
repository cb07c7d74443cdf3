package io.cairn.json;

import io.cairn.common.Bytes;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/** The IDs of a {@link JsonTimer}. */
final class TimerIds {
    private TimerIds() {}

    static Bytes of(JsonTimer timer) {
        return RequestCodecs.of(timer.getClass()).named().encode(timer);
    }

    /** Returns the ID that Cairn 1.1 gave to the timer, if that is different. */
    static Optional<Bytes> ofVersion11(JsonTimer timer) {
        try {
            Class<?> type = timer.getClass();
            Object named = Variants.isVariant(type) ? timer : Map.of(Variants.nameOf(type), timer);
            return Optional.of(Version11Json.write(named)).filter(id -> !id.equals(of(timer)));
        } catch (JacksonException neverScheduled) {
            Requests.throwIfFatal(neverScheduled);
            return Optional.empty();
        }
    }
}
