/**
 * Combines the features into one state. Start with {@code Overlay}, which holds the changes of an entry, and
 * {@code BatchWriter}, which stores them together with the {@code StoreMetadata}.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>Commands in one entry do not see each other's changes. Guarded by {@code Overlay}. Tested by
 *       {@code BatchRulesTest} and {@code ModelTest}.
 *   </ul>
 */
@NullMarked
package io.cairn.store.state;

import org.jspecify.annotations.NullMarked;
