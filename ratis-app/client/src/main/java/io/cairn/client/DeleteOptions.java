package io.cairn.client;

import io.cairn.api.etcd.DeleteRangeRequest;

/** Options of a delete. Immutable: every method returns a changed copy. */
public final class DeleteOptions {
    /** The default options: the deleted keys are not returned. */
    public static final DeleteOptions DEFAULTS = new DeleteOptions(DeleteRangeRequest.getDefaultInstance());

    private final DeleteRangeRequest template;

    private DeleteOptions(DeleteRangeRequest template) {
        this.template = template;
    }

    /** Returns the deleted keys in {@link Kv.DeleteResult#previous()}. */
    public DeleteOptions prevKv() {
        return new DeleteOptions(template.toBuilder().setPrevKv(true).build());
    }

    DeleteRangeRequest request(KeyRange range) {
        return template.toBuilder()
                .setKey(range.wireStart())
                .setRangeEnd(range.wireEnd())
                .build();
    }
}
