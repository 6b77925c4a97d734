"""Compares the receipts that customers hold with what the shop has stored."""

from collections import Counter
from collections.abc import Mapping


def discrepancies(receipts: Mapping[str, object], orders: Mapping[str, object],
                  shipped: list[str]) -> list[str]:
    """Returns a sentence for each order that is wrong. Both mappings go from ids to carts."""
    shipments = Counter(shipped)
    found = []
    for order_id in sorted({*receipts, *orders, *shipments}):
        if order_id not in receipts:
            found.append(f"order {order_id} has no receipt")
        elif order_id not in orders:
            found.append(f"order {order_id} was lost")
        elif orders[order_id] != receipts[order_id]:
            found.append(f"order {order_id} differs from its receipt")
        elif shipments[order_id] != 1:
            found.append(f"order {order_id} was shipped {shipments[order_id]} times")
    return found
