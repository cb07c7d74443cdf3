package io.cairn.json;

import io.cairn.common.Bytes;
import java.util.Optional;

/** The IDs of a {@link JsonTimer}. */
final class TimerIds {
    private TimerIds() {}

    static Bytes of(JsonTimer timer) {
        return RequestCodecs.of(timer.getClass()).named().encode(timer);
    }

    /**
     * Returns the ID that Cairn 1.1 gave to the timer, if that is different. It used {@link JsonCodec}, which also stores
     * the results of methods such as {@code isEmpty()}, and the labels of enum constants.
     */
    static Optional<Bytes> ofVersion11(JsonTimer timer) {
        try {
            Bytes json = JsonMapping.write(timer);
            Class<?> type = timer.getClass();
            return Optional.of(
                            Variants.isVariant(type)
                                    ? json
                                    : Bytes.utf8("{"
                                            + JsonMapping.write(Variants.nameOf(type))
                                                    .text() + ":" + json.text() + "}"))
                    .filter(id -> !id.equals(of(timer)));
        } catch (IllegalArgumentException neverScheduled) {
            Requests.throwIfFatal(neverScheduled);
            return Optional.empty();
        }
    }
}
