package io.cairn.chaos.check;

import java.util.List;

/** Checks one guarantee. Stateless and thread-safe, so it can be reused across runs. */
public interface Check {
    /**
     * Returns the violations of the guarantee, if any.
     *
     * @param evidence the evidence of a run that has ended
     */
    List<Violation> check(Evidence evidence);
}
