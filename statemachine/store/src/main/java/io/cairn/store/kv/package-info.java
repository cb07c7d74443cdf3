/** etcd's keys with their revisions: puts, deletes, ranges, transactions, history and its hash. */
@NullMarked
package io.cairn.store.kv;

import org.jspecify.annotations.NullMarked;
