#!/usr/bin/env python3
"""redis.py: a Redis server for one run."""

import redis_family

if __name__ == "__main__":
    redis_family.run("redis-server")
