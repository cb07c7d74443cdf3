package io.cairn.client.internal.engine;

/** A state of a part of the engine. */
interface State<S extends State<S>> {
    boolean leadsTo(S next);

    /**
     * Returns the next state.
     *
     * @throws IllegalStateException if it cannot follow this one
     */
    default S to(S next) {
        if (!leadsTo(next)) {
            throw new IllegalStateException(getClass().getName() + " cannot change from " + this + " to " + next);
        }
        return next;
    }
}
