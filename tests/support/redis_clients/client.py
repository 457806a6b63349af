"""python3-redis at its default settings. Usage: client.py PORT SECRET_FILE"""
import sys
from pathlib import Path

import redis

client = redis.Redis("127.0.0.1", int(sys.argv[1]), password=Path(sys.argv[2]).read_text().strip())
assert client.ping() and client.info()["loading"] == 0
assert client.set("python", "1") and client.append("python", "2")
try:
    client.pipeline().set("python", "lost").execute()
except redis.ResponseError as error:
    print(error)
assert client.get("python") == b"12"
assert client.pipeline(transaction=False).set("python", "3").get("python").execute() == [True, b"3"]
