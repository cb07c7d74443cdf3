package io.cairn.client;

import io.cairn.api.etcd.DeleteRangeRequest;

/** The options of a delete. Instances are immutable, and every method returns a modified copy. */
public final class DeleteOptions {
    /** The default options, with which the deleted keys are not returned. */
    public static final DeleteOptions DEFAULTS = new DeleteOptions(DeleteRangeRequest.getDefaultInstance());

    private final DeleteRangeRequest template;

    private DeleteOptions(DeleteRangeRequest template) {
        this.template = template;
    }

    /** Makes the delete return the deleted keys in {@link Kv.DeleteResult#previous()}. */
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
