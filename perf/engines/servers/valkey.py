#!/usr/bin/env python3
"""valkey.py: a Valkey server for one run."""

import redis_family

if __name__ == "__main__":
    redis_family.run("valkey-server")
