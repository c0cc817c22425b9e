/** Tests of backups, point-in-time recovery, checkpoints, and copies made with other tools. */
package dev.logkv.tests.backup;
