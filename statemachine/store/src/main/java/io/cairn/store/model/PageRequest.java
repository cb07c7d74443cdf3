package io.cairn.store.model;

import io.cairn.statemachine.KeyRange;

/**
 * A request for one page of a range.
 *
 * @param revision at least 1
 * @param keys maximum number of keys, at least 1
 * @param bytes key and value bytes after which the page ends; the first key is always included
 * @param keysOnly whether to omit the values
 */
public record PageRequest(KeyRange range, long revision, int keys, long bytes, boolean keysOnly) {}
